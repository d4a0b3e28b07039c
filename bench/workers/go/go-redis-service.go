// A web service that counts visits with go-redis.
package main

import (
	"log"
	"net/http"
	"os"

	"github.com/go-redis/redis"
)

func main() {
	client := redis.NewClient(must(redis.ParseURL(os.Getenv("REDIS_URL"))))
	http.HandleFunc("POST /visits", func(response http.ResponseWriter, _ *http.Request) {
		if err := client.Incr("visits").Err(); err != nil {
			log.Print(err)
			response.WriteHeader(http.StatusInternalServerError)
			return
		}
		response.WriteHeader(http.StatusNoContent)
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
