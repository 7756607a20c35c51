package main

import (
	"os"
	"strconv"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

func main() {
	stock, _ := strconv.Atoi(os.Getenv("STOCK"))
	assert.Sometimes(stock == 0, "the stock runs out", nil)
	assert.Always(stock >= 0, "the stock is never negative", map[string]any{"stock": stock})
	time.Sleep(time.Hour)
}
