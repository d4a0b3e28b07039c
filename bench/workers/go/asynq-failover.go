// A web service that enqueues a job for each order, or with `worker` the process that does them.
// bench/failover-clients publishes the lines of each case.
package main

import (
	"context"
	"crypto/rand"
	"log"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

// printed with "address-settings"
type watchedConn struct{ net.Conn }

func (c watchedConn) SetReadDeadline(t time.Time) error {
	if t.IsZero() {
		t = time.Now().Add(8 * time.Second)
	}
	return c.Conn.SetReadDeadline(t)
}

// end of the printed lines

func connect(variant string) *redis.Options {
	options := must(redis.ParseURL(os.Getenv("REDIS_URL")))
	switch variant {
	case "address-defaults":
		return options
	case "address-settings":
		dial := options.Dialer
		if dial == nil {
			dial = redis.NewDialer(options)
		}
		options.Dialer = func(
			ctx context.Context, network, address string,
		) (net.Conn, error) {
			conn, err := dial(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return watchedConn{conn}, nil
		}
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
	serveOrders(func() error {
		_, err := queue.Enqueue(asynq.NewTask("ship", []byte(rand.Text())))
		return err
	})
}
