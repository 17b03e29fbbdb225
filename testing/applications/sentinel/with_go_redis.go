// Increments `n` for ever with go-redis. Arguments: the ports of the Sentinels.
package main

import (
	"log"
	"os"
	"time"

	"gopkg.in/redis.v5"
)

func main() {
	var sentinels []string
	for _, port := range os.Args[1:] {
		sentinels = append(sentinels, "127.0.0.1:"+port)
	}
	master := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName: "mymaster", SentinelAddrs: sentinels, ReadTimeout: time.Second})
	for {
		if err := master.Incr("n").Err(); err != nil {
			log.Print(err)
		}
		time.Sleep(50 * time.Millisecond)
	}
}
