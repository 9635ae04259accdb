// goredis HOST FILE CHANNEL... appends each message to the file.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/redis/go-redis/v9"
)

func main() {
	file, err := os.Create(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	client := redis.NewClient(&redis.Options{Addr: os.Args[1] + ":6379", Username: "jobs", Password: "any"})
	for message := range client.Subscribe(context.Background(), os.Args[3:]...).Channel() {
		if _, err := fmt.Fprintln(file, message.Channel, message.Payload); err != nil {
			log.Fatal(err)
		}
	}
}
