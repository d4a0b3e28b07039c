// A migration in a static program, which no preloaded library can reach.
package main

import (
	"database/sql"
	"log"
	"os"

	_ "github.com/lib/pq"
)

func main() {
	url, err := os.ReadFile("database-url")
	if err != nil {
		log.Fatal(err)
	}
	database, err := sql.Open("postgres", string(url))
	if err != nil {
		log.Fatal(err)
	}
	if _, err := database.Exec("ALTER TABLE orders DROP COLUMN note"); err != nil {
		log.Fatal(err)
	}
}
