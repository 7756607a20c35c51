import os
import time

from antithesis.assertions import always, sometimes

stock = int(os.environ["STOCK"])
sometimes(stock == 0, "the stock runs out", {})
always(stock >= 0, "the stock is never negative", {"stock": stock})
time.sleep(3600)
