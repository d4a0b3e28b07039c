// What the programs for Go-MySQL-Driver share.
package main

import (
	"database/sql"
	"net/url"
	"os"

	"github.com/go-sql-driver/mysql"
)

func usualConfig() *mysql.Config {
	address := must(url.Parse(os.Getenv("DATABASE_URL")))
	return must(mysql.ParseDSN(address.User.String() + "@tcp(" + address.Host + ")" + address.Path))
}

func storeOrder(db *sql.DB) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	for _, table := range []string{"orders", "payments"} {
		if _, err := tx.Exec("INSERT INTO " + table + " () VALUES ()"); err != nil {
			return err
		}
	}
	return tx.Commit()
}
