// What the programs of bench/failover-clients share.
package main

import (
	"log"
	"net/http"
	"os"
)

// serveOrders answers each request with 201 once write has succeeded, and with 500 if it fails.
func serveOrders(write func() error) {
	http.HandleFunc("POST /orders", func(response http.ResponseWriter, _ *http.Request) {
		if err := write(); err != nil {
			log.Print(err)
			response.WriteHeader(http.StatusInternalServerError)
			return
		}
		response.WriteHeader(http.StatusCreated)
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
