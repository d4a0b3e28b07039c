// A web service that stores orders, and runs a query twice a second, as the loop of a worker does.
// bench/failover-clients publishes the lines of each case.
package main

import (
	"database/sql"
	"log"
	"os"
	"time"

	"github.com/go-sql-driver/mysql"
)

func main() {
	config := usualConfig()
	switch os.Args[1] {
	case "address-defaults":
	case "address-read-only":
		config.RejectReadOnly = true
	case "address-timeout":
		config.Timeout = 5 * time.Second
		config.ReadTimeout = 3 * time.Second
		config.WriteTimeout = 3 * time.Second
	}
	db := sql.OpenDB(must(mysql.NewConnector(config)))
	go func() {
		for range time.Tick(time.Second / 2) {
			if _, err := db.Exec("SELECT max(id) FROM payments"); err != nil {
				log.Print(err)
			}
		}
	}()
	serveOrders(func() error { return storeOrder(db) })
}
