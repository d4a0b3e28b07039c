// Serves the operations of a program for the checks on a healthy server.
package main

import (
	"io"
	"log"
	"net/http"
	"os"
)

type operations map[string]func() (string, error)

// serveOperations runs the operation NAME for `POST /NAME`, and answers with its result.
func serveOperations(all operations) {
	for name, operation := range all {
		http.HandleFunc("POST /"+name, func(response http.ResponseWriter, _ *http.Request) {
			result, err := operation()
			if err != nil {
				http.Error(response, err.Error(), http.StatusInternalServerError)
				return
			}
			io.WriteString(response, result)
		})
	}
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func onlyError[T any](_ T, err error) (string, error) { return "", err }
