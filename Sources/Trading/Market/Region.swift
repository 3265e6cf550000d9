/// The regions that a new order may name: continents, and countries by their ISO 3166-1 codes.
///
/// An order is valid with any two pairs of letters (``OrderRules``), so that nodes agree on orders whatever tables they
/// have. This table is for what people write.
public enum Region {
  /// The forms that are allowed, for an error.
  public static let allowed = "a continent or a country: EU, FR or EU-FR"

  /// Each continent with its countries. A country in two of them is where most of its people are.
  private static let continents: [(code: String, countries: String)] = [
    (
      "AF",
      "AO BF BI BJ BW CD CF CG CI CM CV DJ DZ EG EH ER ET GA GH GM GN GQ GW KE KM LR LS LY MA MG ML MR "
        + "MU MW MZ NA NE NG RE RW SC SD SH SL SN SO SS ST SZ TD TG TN TZ UG YT ZA ZM ZW"
    ),
    (
      "AN",
      "AQ BV GS HM TF"
    ),
    (
      "AS",
      "AE AF AM AZ BD BH BN BT CC CN CX GE HK ID IL IN IO IQ IR JO JP KG KH KP KR KW KZ LA LB LK MM MN "
        + "MO MV MY NP OM PH PK PS QA SA SG SY TH TJ TL TM TR TW UZ VN YE"
    ),
    (
      "EU",
      "AD AL AT AX BA BE BG BY CH CY CZ DE DK EE ES FI FO FR GB GG GI GR HR HU IE IM IS IT JE LI LT LU "
        + "LV MC MD ME MK MT NL NO PL PT RO RS RU SE SI SJ SK SM UA VA"
    ),
    (
      "NA",
      "AG AI AW BB BL BM BQ BS BZ CA CR CU CW DM DO GD GL GP GT HN HT JM KN KY LC MF MQ MS MX NI PA PM "
        + "PR SV SX TC TT US VC VG VI"
    ),
    (
      "OC",
      "AS AU CK FJ FM GU KI MH MP NC NF NR NU NZ PF PG PN PW SB TK TO TV UM VU WF WS"
    ),
    (
      "SA",
      "AR BO BR CL CO EC FK GF GY PE PY SR UY VE"
    ),
  ]

  /// The continent of each country.
  private static let continentOfCountry = Dictionary(
    uniqueKeysWithValues: continents.flatMap { continent in
      continent.countries.split(separator: " ").map { (String($0), continent.code) }
    })

  /// Whether `code` is a country's ISO 3166-1 alpha-2 code, in capital letters.
  public static func isCountry(_ code: String) -> Bool { continentOfCountry[code] != nil }

  /// The region that `text` names, as orders state it: `EU` for `eu`, `EU-FR` for `FR`, `EU-GB` for `UK`. Two letters
  /// that name a continent and a country mean the continent: `AF`, `AS`, `NA` and `SA`.
  ///
  /// - Throws: ``OrderError`` for an unknown region, and for a country on another continent.
  public static func named(_ text: String) throws(OrderError) -> String {
    let parts = text.uppercased().split(separator: "-", omittingEmptySubsequences: false).map(String.init)
    if parts.count == 1, continents.contains(where: { $0.code == parts[0] }) { return parts[0] }
    let country = parts.last == "UK" ? "GB" : parts.last ?? ""
    guard parts.count <= 2, let continent = continentOfCountry[country] else {
      throw .field("region", value: "\"\(text)\"", allowed: allowed)
    }
    guard parts.count == 1 || parts[0] == continent else {
      throw .field("region", value: "\"\(text)\"", allowed: "\(continent)-\(country), with that country's continent")
    }
    return "\(continent)-\(country)"
  }
}
