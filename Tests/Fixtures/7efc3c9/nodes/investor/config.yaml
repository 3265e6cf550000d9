wallet: {chain: 31337, rpc: 'http://127.0.0.1:39855', token: '0x7000000000000000000000000000000000000001', confirmations: 1, gas_rate: 0, poll: 2s}
invoice: {name: Example Capital, address: "1 Example Street, Berlin", country: DE}
