listen: 127.0.0.1:47102
advertise: 127.0.0.2
wallet: {chain: 31337, rpc: 'http://127.0.0.1:39855', token: '0x7000000000000000000000000000000000000001', confirmations: 1, gas_rate: 0, poll: 2s}
invoice: {name: Modèles & <Fils>, address: "3 rue Haute, Lyon", country: FR, tax_id: FR40303265045, tax_percent: 20}
