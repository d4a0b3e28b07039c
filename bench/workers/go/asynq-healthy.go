// A project that has pasted our lines for asynq, for the checks on a healthy server.
package main

import (
	"context"
	"crypto/rand"
	"log"
	"net"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

// paste the declarations of "address-settings"

var hasDialed atomic.Bool

// A project has a dialer of its own if it reaches Redis through a tunnel, for example.
func ownDialer(_ context.Context, network, address string) (net.Conn, error) {
	hasDialed.Store(true)
	return net.DialTimeout(network, address, time.Minute)
}

func connect(variant string) *redis.Options {
	options := must(redis.ParseURL(os.Getenv("REDIS_URL")))
	options.Dialer = ownDialer
	switch variant {
	case "address-defaults":
		return options
	case "address-settings":
		// paste
		return options
	}
	panic("unknown variant " + variant)
}

func ship(_ context.Context, task *asynq.Task) error {
	response, err := http.Get(os.Getenv("WORK_URL") + "/" + string(task.Payload()))
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func main() {
	client := redis.NewClient(connect(os.Args[1]))
	if variant("worker") {
		server := asynq.NewServerFromRedisClient(client, asynq.Config{Concurrency: 2})
		log.Fatal(server.Run(asynq.HandlerFunc(ship)))
	}
	queue := asynq.NewClientFromRedisClient(client)
	ctx := context.Background()
	serveOperations(operations{
		"orders": func() (string, error) {
			return onlyError(queue.Enqueue(asynq.NewTask("ship", []byte(rand.Text()))))
		},
		"listen": func() (string, error) {
			return onlyError(client.Subscribe(ctx, "events").ReceiveMessage(ctx))
		},
		"block": func() (string, error) { return onlyError(client.BLPop(ctx, 0, "inbox").Result()) },
		"options": func() (string, error) {
			if hasDialed.Load() {
				return "", nil
			}
			return "Dialer", nil
		},
	})
}
