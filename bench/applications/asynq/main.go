// Each copy enqueues a task every second, and works on the queue.
package main

import (
	"context"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/hibiken/asynq"
)

func send(ctx context.Context, _ *asynq.Task) error {
	id, _ := asynq.GetTaskID(ctx)
	request, _ := http.NewRequestWithContext(ctx, "GET", os.Getenv("WORK_URL")+"/"+id, nil)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func main() {
	redis, err := asynq.ParseRedisURI(os.Getenv("REDIS_URL"))
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		client := asynq.NewClient(redis)
		for range time.Tick(time.Second) {
			if _, err := client.Enqueue(asynq.NewTask("send", nil)); err != nil {
				log.Print(err)
			}
		}
	}()
	log.Fatal(asynq.NewServer(redis, asynq.Config{Concurrency: 2}).Run(asynq.HandlerFunc(send)))
}
