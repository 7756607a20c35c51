// One goroutine goes round a select on a closed channel, until another one cancels it.
package main

import "time"

func main() {
	closed, cancelled := make(chan int), make(chan int)
	close(closed)
	time.AfterFunc(time.Millisecond, func() { close(cancelled) })
	for rounds := 0; ; rounds++ {
		select {
		case <-closed:
		case <-cancelled:
			println(rounds, "rounds")
			return
		}
	}
}
