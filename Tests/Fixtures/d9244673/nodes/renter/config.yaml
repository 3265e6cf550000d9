http: 127.0.0.1:8080
invoice: {name: Example Labs GmbH, address: "Ringstraße 2, Bremen", country: DE}
