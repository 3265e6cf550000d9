worker: /tmp/fixtures/provider.sock
credit: {stranger: 200, early_end: used}
invoice:
  name: Example GmbH
  address: Hafenstraße 1, Hamburg
  country: DE
  tax_id: DE000000000
  tax_percent: 19
  exchange_rates: ["2027-01 0.92 EUR from ECB"]
standing:
- gpus: all
  price: 2
  interruptible: 1
  notice: 10s
