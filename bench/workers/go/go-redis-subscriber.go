// go-redis on a cluster. Each instance announces a job each second on a sharded channel, and the
// first subscriber to claim a job runs it.
package main

import (
	"context"
	"crypto/rand"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

func claimAndRun(ctx context.Context, client *redis.ClusterClient, job string) error {
	isClaimed, err := client.SetNX(ctx, "{report}:"+job, 1, time.Minute).Result()
	if !isClaimed {
		return err
	}
	reply, err := http.Get(os.Getenv("WORK_URL") + "/" + job)
	if err != nil {
		return err
	}
	return reply.Body.Close()
}

func main() {
	ctx := context.Background()
	var addresses []string
	for url := range strings.SplitSeq(os.Getenv("REDIS_URLS"), ",") {
		addresses = append(addresses, must(redis.ParseURL(url)).Addr)
	}
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: addresses})
	go func() {
		for range time.Tick(time.Second) {
			if err := client.SPublish(ctx, "report", rand.Text()).Err(); err != nil {
				log.Print(err)
			}
		}
	}()
	for message := range client.SSubscribe(ctx, "report").Channel() {
		if err := claimAndRun(ctx, client, message.Payload); err != nil {
			log.Print(err)
		}
	}
}
