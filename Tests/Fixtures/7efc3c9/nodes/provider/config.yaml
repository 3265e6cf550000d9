listen: 127.0.0.1:47101
advertise: 127.0.0.2
wallet: {chain: 31337, rpc: 'http://127.0.0.1:39855', token: '0x7000000000000000000000000000000000000001', confirmations: 1, gas_rate: 0, poll: 2s, payout: '0x9999999999999999999999999999999999990001'}
credit: {stranger: 0}
power: {price: 0.30}
invoice:
  name: Rechenwerk GmbH
  address: Hafenstraße 1, Hamburg
  country: DE
  tax_id: DE136695976
  tax_percent: 19
  exchange_rates: ["2026-12 0.92 EUR from ECB"]
pay:
  bank: {iban: DE89 3704 0044 0532 0130 00, holder: Rechenwerk GmbH, rate: 1.08 from ECB 2026-12-24}
  other: cash
