// A web service that counts orders. bench/failover-clients publishes the lines of each case.
package main

import (
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

func connect(variant string) redis.UniversalClient {
	address := must(redis.ParseURL(os.Getenv("REDIS_URL"))).Addr
	name := os.Getenv("REDIS_SENTINEL_NAME")
	sentinels := strings.Split(os.Getenv("REDIS_SENTINELS"), ",")
	nodes := strings.Split(strings.ReplaceAll(os.Getenv("REDIS_URLS"), "redis://", ""), ",")
	switch variant {
	case "address-defaults":
		return redis.NewClient(&redis.Options{Addr: address})
	case "sentinel-defaults":
		return redis.NewFailoverClient(&redis.FailoverOptions{MasterName: name, SentinelAddrs: sentinels})
	case "cluster-defaults":
		return redis.NewClusterClient(&redis.ClusterOptions{Addrs: nodes})
	case "cluster-settings":
		client := redis.NewClusterClient(&redis.ClusterOptions{
			Addrs:                      nodes,
			ClusterStateReloadInterval: 3 * time.Second,
		})
		return client
	}
	panic("unknown variant " + variant)
}

func main() {
	client := connect(os.Args[1])
	http.HandleFunc("POST /orders", func(response http.ResponseWriter, request *http.Request) {
		if err := client.Incr(request.Context(), "orders").Err(); err != nil {
			log.Print(err)
			response.WriteHeader(http.StatusInternalServerError)
			return
		}
		response.WriteHeader(http.StatusCreated)
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
