lightning:
  rate: 100000
  ahead: 30s
  connection: "sealed:dc66d493b610bdb8b4c501d6f4a00e7b31800729fca4d6c1b4af1e444680c6069d2159906f78e2caf07b5cc375975fa3890e7972aca84ca21cf2090c2b1370c91bb41540e64cd3b8d8abc067ca4e2424ece2871919bc0f563f39bbe9a71bc47c248ef253d3a4a800c59a52cce14607b47f738d0358a19b36e8c08f3df2b60b25bb670999c692c9d5f320740cb1cad7132955faf9ce9495b30775bb5ec0ba29484d568014c2d38ced74085ee072b3c5b3cfaa2e9629ad40a62656169534bab1486f58da16613eb8bef8bf2bebc1f8442e15cb95af3fee52747068687b4db91606a0502026a9d180bde851a065e3250b05890a"
credit: {stranger: 0, early_end: used}
invoice:
  name: Rechenwerk GmbH
  address: Hafenstraße 1, Hamburg
  country: DE
  tax_id: DE136695976
  tax_percent: 19
  exchange_rates: ["2026-12 0.92 EUR from ECB"]
