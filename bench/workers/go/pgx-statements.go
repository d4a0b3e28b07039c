// Uses each part of PostgreSQL's protocol through pgx, for bench/postgres-drivers.ts.
package main

import (
	"context"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

func main() {
	ctx := context.Background()
	db := must(pgx.Connect(ctx, os.Getenv("DATABASE_URL")))
	defer db.Close(ctx)
	must(db.Exec(ctx, "listen news; notify news, 'secret'"))
	modes := []pgx.QueryExecMode{pgx.QueryExecModeCacheStatement, pgx.QueryExecModeDescribeExec, pgx.QueryExecModeExec, pgx.QueryExecModeCacheDescribe}
	for id := range 8 {
		must(db.Exec(ctx, "insert into items values ($1, $2)", modes[id%len(modes)], id, strings.Repeat("secret", 50_000)))
	}
	batch := &pgx.Batch{}
	for _, id := range []int{10, 1, 11} {
		batch.Queue("insert into items (id) values ($1)", id)
	}
	db.SendBatch(ctx, batch).Close()
	transaction := must(db.Begin(ctx))
	must(transaction.CopyFrom(ctx, pgx.Identifier{"items"}, []string{"id", "note"}, pgx.CopyFromRows([][]any{{20, "secret"}})))
	transaction.Commit(ctx)
	time.AfterFunc(time.Second, func() { db.PgConn().CancelRequest(ctx) })
	db.Exec(ctx, "select pg_sleep(60)")
	must(db.Exec(ctx, "delete from items where id < $1", 3))
}
