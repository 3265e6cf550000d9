listen: 127.0.0.1:47103
relay: {gb_per_month: 1}
standing: [{price: 10}]
credit: {stranger: 50}
pay: {other: cash}
