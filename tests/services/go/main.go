// A shop on net/http that logs nothing about its lock. With MISTAKE=1 its lease is shorter than its work.
package main

import (
	"log"
	"net/http"
	"os"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

func main() {
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		log.Fatal(err)
	}
	locks := redsync.New(goredis.NewPool(redis.NewClient(options)))
	lease := 3 * time.Second
	if os.Getenv("MISTAKE") != "" {
		lease = 300 * time.Millisecond
	}

	http.HandleFunc("POST /orders/{id}/ship", func(w http.ResponseWriter, r *http.Request) {
		mutex := locks.NewMutex("order:"+r.PathValue("id"), redsync.WithExpiry(lease), redsync.WithTimeoutFactor(0.5))
		if err := mutex.Lock(); err != nil {
			http.Error(w, err.Error(), http.StatusConflict)
			return
		}
		defer mutex.Unlock()
		time.Sleep(600 * time.Millisecond)
		w.Write([]byte("shipped\n"))
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
