// goose: a migration is committed although its heartbeats have found the lock lost. Use an empty database.
//
//	go mod init reproduction && go get github.com/pressly/goose/v3@v3.30.2 && go mod tidy
//	go run goose-lost-lock.go postgresql://postgres@127.0.0.1/postgres
package main

import (
	"context"
	"database/sql"
	"fmt"
	"log"
	"os"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/lock"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	db := must(sql.Open("pgx", os.Args[1]))
	locker := must(lock.NewPostgresTableLocker(lock.WithTableHeartbeatInterval(time.Second), lock.WithTableUnlockTimeout(time.Second, 1)))
	migration := goose.NewGoMigration(1, &goose.GoFunc{RunTx: func(ctx context.Context, _ *sql.Tx) error {
		must(db.Exec("update goose_lock set locked_by = 'another instance'"))
		time.Sleep(4 * time.Second)
		return ctx.Err()
	}}, nil)
	provider := must(goose.NewProvider(goose.DialectPostgres, db, nil, goose.WithLocker(locker), goose.WithGoMigrations(migration)))
	_, err := provider.Up(context.Background())
	committed := must(must(db.Exec("select from goose_db_version where version_id = 1")).RowsAffected())
	fmt.Printf("observed: %d migration committed 4 s after the loss; Up returned: %v\n", committed, err)
}
