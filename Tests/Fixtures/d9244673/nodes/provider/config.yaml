invoice:
  name: Example GmbH
  address: Hafenstraße 1, Hamburg
  country: DE
  tax_id: DE000000000
  tax_percent: 19
  exchange_rates: ["2027-01 0.92 EUR from ECB"]
worker: "/tmp/fixtures/provider.sock"
credit:
  stranger: "20"
  strangers: "100"
  early_end: "used"
pay:
  bank:
    iban: "DE89370400440532013000"
    holder: "Example GmbH"
  transfer:
    account: "IBAN DE89370400440532013000"
    holder: "Example GmbH"
standing:
- gpus: h100-sxm-80g
  price: 12.00
