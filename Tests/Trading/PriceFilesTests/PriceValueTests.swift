import Market
import NodeAPI
import PriceFiles
import Standing
import Testing

@Suite("Columns, units and numbers in price files")
struct PriceValueTests {
  private static func file(_ heading: String, _ prices: String...) -> String {
    let rows = prices.enumerated().map { "2027-06-04T\(10 + $0):00Z;\($1)" }
    return (["start;\(heading)"] + rows).joined(separator: "\n")
  }

  @Test(
    "a unit that the file states is used",
    arguments: [
      ("Price (c/kWh)", "10.1"), ("Hinta (snt/kWh)", "10,100"), ("p/kWh", "10.1"), ("Pris (öre/kWh)", "10,1"),
      ("Prix (c€/kWh)", "10,1"), ("Preis in € ct pro kWh", "10,1"), ("priceCentsPerKWh", "10.1"),
      ("Price (ct)", "10.1"),
      ("eur_per_mwh", "101"), ("LBMP ($/MWHr)", "$101.00"), ("EUR/kWh", "1.01E-01"), ("Preis", "10,1 ct/kWh"),
      ("price per kWh", ".101"), ("price", "0.101"),
    ])
  func units(heading: String, price: String) throws {
    #expect(try Reading(Self.file(heading, price)).steps() == ["06-04T10:00 60 0.101"])
  }

  @Test(
    "a unit that is missing, unknown or implausible is asked for",
    arguments: [
      ("SE1 Price (EUR)", "0.9"), ("total", "0.1"), ("Cena (hal/kWh)", "0.5"), ("GBp/kWh", "0.5"), ("price", "8.0"),
      ("price_per_kwh", "8.0"), ("Volume (MWh)", "40"), ("CO2 (kg/MWh)", "40"), ("EUR/MWh or ct/kWh", "1"),
    ])
  func unknownUnits(heading: String, price: String) throws {
    #expect(try Reading(Self.file(heading, price)).refusal().settings == [.unit])
  }

  @Test("a setting that contradicts the file's unit is refused", arguments: ["kWh", "MWh"])
  func contradiction(unit: String) throws {
    #expect(try Reading(Self.file("ct/kWh", "10.1"), "unit: \(unit)").refusal().settings == [.unit])
  }

  @Test(
    "the node's own forms need no settings",
    arguments: [
      #"[{"start": "2027-06-04T10:00Z", "price": 0.101}]"#, #"{"unix_seconds": [1812103200], "price": [0.101]}"#,
      #"{"data": [{"start": 1812103200000, "price": "0.101"}]}"#, "2027-06-04T10:00Z,0.101",
      "time,price\n2027-06-04T10:00Z,0.101",
    ])
  func ownForms(text: String) throws {
    #expect(try Reading(text).steps() == ["06-04T10:00 60 0.101"])
    #expect(try Reading(text).curve().file?.unit.source == .default)
  }

  @Test("a supplier's cents are not taken for the node's own form on a cheap day")
  func cheapDay() throws {
    for fields in [#""startDate": "2027-06-04T10:00Z", "price""#, #""startsAt": "2027-06-04T10:00Z", "total""#] {
      #expect(try Reading(#"{"prices": [{\#(fields): 0.4}]}"#).refusal().settings == [.unit])
    }
  }

  @Test("a price spike or a currency of small value does not get the node's own form refused")
  func highPrices() throws {
    let spike = Self.file("price", "0.1", "0.1", "0.1", "0.1", "4.5", "0.1", "0.1", "0.1", "0.1", "0.1")
    #expect(try Reading(spike).curve().steps[4].micros == 4_500_000)
    var kronor = PriceFormat()
    kronor.rateMicros = 90_000
    #expect(try PriceCurve(file: Array(Self.file("price", "3.5").utf8), format: kronor).steps[0].micros == 3_500_000)
  }

  @Test("one number is the price at all times")
  func constant() throws {
    #expect(try Reading("0,12\n").curve().steps == [.init(times: .zero ..< .maximum, micros: 120_000)])
    #expect(try Reading("85", "unit: MWh").curve().steps[0].micros == 85_000)
    #expect(try Reading("85").refusal().settings == [.unit])
  }

  @Test(
    "thousands separators and signs are read",
    arguments: [
      (["1.234,5", "1.234"], [1_234_500, 1_234_000]), (["80.5", "1,234"], [80_500, 1_234_000]),
      (["0,500", "1,234"], [500, 1234]), (["1\u{A0}234,5", "1'234.5"], [1_234_500, 1_234_500]),
      (["\u{2212}5", "(5.5)"], [-5000, -5500]), (["+5", "5-"], [5000, -5000]),
    ] as [([String], [Int64])])
  func numbers(prices: [String], micros: [Int64]) throws {
    #expect(try Reading(Self.file("EUR/MWh", prices[0], prices[1])).curve().steps.map(\.micros) == micros)
  }

  @Test("a mark that could be either needs a setting")
  func ambiguousMark() throws {
    let text = Self.file("HUF/MWh", "45,120", "900")
    #expect(try Reading(text).refusal().settings == [.decimal])
    #expect(try Reading(text, "decimal: point").curve().steps.map(\.micros) == [45_120_000, 900_000])
    #expect(try Reading(text, "decimal: comma").curve().steps.map(\.micros) == [45_120, 900_000])
    #expect(try Reading(Self.file("EUR/MWh", "80,5"), "decimal: point").refusal().settings == [.decimal])
  }

  @Test(
    "the price is found in other layouts",
    arguments: [
      Reading("Zeit (UTC);Verbrauch (kWh);Preis (ct/kWh)\n04.06.2027 10:00;0,45;10,1"),
      Reading("sep=;\nAll prices in EUR/MWh;\n\nstart;Spot\n2027-06-04T10:00Z;101\n;\nAverage;101"),
      Reading("Spot\tstart\nEUR/MWh\t\n101\t2027-06-04T10:00Z"),
      Reading(#"{"unit": "ct/kWh", "prices": {"2027-06-04T10:00Z": 10.1}}"#),
      Reading(#"{"start": "2027-06-04T10:00Z", "price": 0.101}"# + "\n" + #"{"start": "2027-06-04T11:00Z"}"#),
      Reading(
        #"{"gas": [{"from": 1812103200, "v": 0.9}], "power": [{"from": 1812103200, "v": 0.101}]}"#, "column: power.v",
        "unit: kWh"),
      Reading(
        #"[{"area": "A", "days": [{"from": 1812103200, "v": 9}]}, {"area": "B", "days": [{"from": 1812103200, "v": 101}]}]"#,
        "rows: area = B", "unit: MWh"),
    ])
  func layouts(reading: Reading) throws {
    #expect(try reading.steps() == ["06-04T10:00 60 0.101"])
  }

  @Test(
    "a refusal names the place, or the setting with its candidates",
    arguments: [
      (Reading(" \n"), "the file is empty"), (Reading("{"), "not valid JSON"), (Reading("<a/>"), "as CSV"),
      (Reading(#"{"error": "quota"}"#), "no list of prices"), (Reading("a,b\nnoon,1"), "no line has a time"),
      (Reading(#"{"unix_seconds": [1812103200, 1812106800], "price": [0.1]}"#), #"but "price" has 1"#),
      (Reading("start,price\n2027-06-04T10:00Z,0,3"), "fields: 3 instead of 2; a number with a comma"),
      (Reading("start,price\n2027-06-04T10:00Z,0.3\n2027-06-04T1"), "line 3 has the wrong number of fields"),
      (Reading("start,price\n2027-06-04T10:00Z,\"0.3"), "line 2 is never closed"),
      (Reading(file("price", "0.1", "1.2.3\u{1B}")), "the price in line 3 is \"1.2.3\u{FFFD}\""),
      (Reading(file("EUR/kWh", "0.1", "1e300")), "more than 1000 per kWh"),
      (Reading(file("DE [€/MWh];BE [€/MWh]", "80;-")), #"set power.column to "DE [€/MWh]" or "BE [€/MWh]""#),
      (Reading(file("NO1;NO10", "1;2"), "column: NO"), #"use "start", "NO1" or "NO10""#),
      (
        Reading("start;Area;EUR/MWh\n2027-06-04T10:00Z;A;\n2027-06-04T10:00Z;B;2"),
        #"set power.rows to "Area = A" or "Area = B""#
      ),
      (Reading(file("Area;EUR/MWh", "A;1"), "rows: Area = B"), #"one of its values, "A""#),
    ])
  func refusals(reading: Reading, message: String) throws {
    #expect(try reading.refusal().description.contains(message))
  }

  @Test("a file that is far too large for a price table is refused")
  func oversized() throws {
    #expect(try Reading(String(repeating: ",", count: 200_000)).refusal().description.contains("100000 bytes"))
    #expect(try Reading(String(repeating: ",", count: 2000)).refusal().description.contains("1000 columns"))
  }

  @Test("one refusal names all settings that are missing")
  func allAtOnce() throws {
    #expect(try Reading("When,LMP\n06/04/2027 06:00,40").refusal().settings == [.unit, .dateOrder, .zone])
  }
}
