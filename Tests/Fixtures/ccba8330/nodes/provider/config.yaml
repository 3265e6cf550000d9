worker: "/tmp/fixtures/provider.sock"
credit:
  stranger: "100"
  strangers: "100"
  early_end: "used"
standing:
- gpus: h100-sxm-80g
  price: 2.00
