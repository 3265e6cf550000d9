"""Trains a small network to tell the inside of a ring from the rest. It needs only Python, so the testnet can run it.

After each epoch it saves a checkpoint in outputs/, and it starts from the one that it finds there.
"""

import json
import math
import pathlib
import random
import sys

CHECKPOINT = pathlib.Path("outputs/checkpoint.json")
RATE, POINTS = 0.05, 4000

if CHECKPOINT.exists():
    state = json.loads(CHECKPOINT.read_text())
    print("going on after epoch", state["epoch"])
else:
    random.seed(0)
    # Each hidden unit: the weights of x and y, its bias, and the weight of its output.
    state = {"epoch": 0, "units": [[random.gauss(0, 2) for _ in range(4)] for _ in range(24)]}

while state["epoch"] < int(sys.argv[1]):
    random.seed(state["epoch"])
    right = 0
    for _ in range(POINTS):
        x, y = random.uniform(-1, 1), random.uniform(-1, 1)
        hidden = [math.tanh(a * x + b * y + c) for a, b, c, _ in state["units"]]
        guess = 1 / (1 + math.exp(-sum(unit[3] * value for unit, value in zip(state["units"], hidden))))
        error = guess - (0.4 < math.hypot(x, y) < 0.9)
        right += abs(error) < 0.5
        for unit, value in zip(state["units"], hidden):
            slope = unit[3] * (1 - value * value)
            for index, gradient in enumerate((slope * x, slope * y, slope, value)):
                unit[index] -= RATE * error * gradient
    state.update(epoch=state["epoch"] + 1, accuracy=right / POINTS)
    print(f"epoch {state['epoch']}: {state['accuracy']:.1%} right")
    # Renamed into place, so that a half-written file is never fetched.
    CHECKPOINT.parent.mkdir(exist_ok=True)
    pathlib.Path("checkpoint.new").write_text(json.dumps(state))
    pathlib.Path("checkpoint.new").replace(CHECKPOINT)
