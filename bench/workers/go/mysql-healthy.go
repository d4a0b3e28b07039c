// A project that has pasted our lines for Go-MySQL-Driver, for the checks on a healthy server.
package main

import (
	"database/sql"
	"os"
	"time"

	"github.com/go-sql-driver/mysql"
)

func main() {
	config := usualConfig()
	config.ParseTime = true
	switch os.Args[1] {
	case "address-defaults":
	case "address-read-only":
		// paste
	case "address-timeout":
		// paste
	}
	db := sql.OpenDB(must(mysql.NewConnector(config)))
	db.SetMaxOpenConns(10)
	serveOperations(operations{
		"orders": func() (string, error) { return "", storeOrder(db) },
		"block":  func() (string, error) { return onlyError(db.Exec("DO GET_LOCK('news', 60)")) },
		"options": func() (string, error) {
			var now any
			err := db.QueryRow("SELECT now()").Scan(&now)
			if _, isParsed := now.(time.Time); isParsed {
				return "", nil
			}
			return "ParseTime", err
		},
	})
}
