invoice: {name: Example Labs GmbH, address: "Ringstraße 2, Bremen", country: DE}
