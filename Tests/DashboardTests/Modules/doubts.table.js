// What is doubted in an order, and in which words. The page's module and the node's are both tested with this table, so
// what follows the next line is plain JSON.
export default {
  "prices": [
    {"side": "offer", "price": 210000, "classes": [{"ask": 2100000}], "text": "0.21 is a tenth of the best offer 2.10."},
    {"side": "offer", "price": 2500000, "classes": [{"ask": 12500000}], "text": "2.50 is a fifth of the best offer 12.50."},
    {"side": "offer", "price": 700000, "classes": [{"ask": 2100000}]},
    {"side": "offer", "price": 690000, "classes": [{"ask": 2100000}], "text": "0.69 is a third of the best offer 2.10."},
    {"side": "offer", "price": 250000, "classes": [{"bid": 2000000}], "text": "0.25 is an eighth of the best bid 2.00."},
    {"side": "offer", "price": 100000, "classes": [{"lastTrade": 2100000}],
      "text": "0.10 is less than a tenth of the last trade 2.10."},
    {"side": "offer", "price": 2100, "classes": [{"ask": 2100000}],
      "text": "0.0021 is less than a hundredth of the best offer 2.10."},
    {"side": "offer", "price": 1, "classes": [{"ask": 2100000}],
      "text": "0.000001 is less than a thousandth of the best offer 2.10."},
    {"side": "offer", "price": 21000000, "classes": [{"ask": 2100000}],
      "text": "21.00 is 10 times the best offer 2.10, so perhaps nobody buys at that price."},
    {"side": "bid", "price": 21000000, "classes": [{"ask": 2100000, "bid": 1900000}],
      "text": "21.00 is 10 times the best offer 2.10."},
    {"side": "bid", "price": 7350000, "classes": [{"ask": 2100000}], "text": "7.35 is 3.5 times the best offer 2.10."},
    {"side": "bid", "price": 6300000, "classes": [{"ask": 2100000}]},
    {"side": "bid", "price": 26040000, "classes": [{"ask": 2100000}], "text": "26.04 is 12 times the best offer 2.10."},
    {"side": "bid", "price": 210000, "classes": [{"ask": 2100000}],
      "text": "0.21 is a tenth of the best offer 2.10, so perhaps nobody sells at that price."},
    {"side": "bid", "price": 2400000, "classes": [{"ask": 99000000, "bid": 2100000}]},
    {"side": "bid", "price": 2400000, "classes": [{"ask": 99000000, "lastTrade": 2100000}]},
    {"side": "bid", "price": 2400000, "classes": [{"ask": 400000}, {"ask": 2100000}]},
    {"side": "bid", "price": 24000000, "classes": [{"bid": 400000}, {"ask": 2100000}],
      "text": "24.00 is 11 times the best offer 2.10."},
    {"side": "bid", "price": 9007199254740991, "classes": [{"ask": 9007199254740991}]},
    {"side": "bid", "price": 21000000, "classes": [{}]},
    {"side": "bid", "price": 21000000, "classes": []}
  ],
  "gpus": [
    {"offer": [8, 0, 12], "others": []},
    {"offer": [8, 0, 12], "others": [[8, 12, 24], [8, -6, 0]]},
    {"offer": [8, 0, 12], "others": [[8, 0, 12]], "all": 16,
      "text": "With this offer, 16 GPUs of h100-sxm-80g are on offer for that time, 8 of them in other offers. The same GPUs would be sold twice."},
    {"offer": [8, 0, 12], "others": [[8, 0, 12], [8, 1, 13]], "all": 24},
    {"offer": [2, 0, 12], "others": [[8, 0, 4], [6, 4, 8], [1, 11, 20]], "all": 10},
    {"offer": [2, 6, 12], "others": [[8, 0, 4], [6, 4, 8], [1, 7, 20]], "all": 9}
  ]
};
