// The wallet of starters/wallet under redsync, on one Redis as in its README.
// DEFENCE is `lock` or `version`.
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"os"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

var (
	db    = must(pgxpool.New(context.Background(), os.Getenv("DATABASE_URL")))
	locks = redsync.New(goredis.NewPool(redis.NewClient(must(redis.ParseURL(os.Getenv("REDIS_URL"))))))
)

func withdraw(ctx context.Context, id, cents int) (status int, err error) {
	var balance, version int
	row := db.QueryRow(ctx, "SELECT balance, version FROM wallets WHERE id = $1", id)
	if err := row.Scan(&balance, &version); err != nil {
		return 0, err
	}
	if balance < cents {
		return http.StatusPaymentRequired, nil
	}
	update := "UPDATE wallets SET balance = $2 WHERE id = $1"
	values := []any{id, balance - cents}
	if os.Getenv("DEFENCE") == "version" {
		update = "UPDATE wallets SET balance = $2, version = version + 1 WHERE id = $1 AND version = $3"
		values = append(values, version)
	}
	result, err := db.Exec(ctx, update, values...)
	if err != nil {
		return 0, err
	}
	if result.RowsAffected() == 0 {
		return http.StatusConflict, nil
	}
	return http.StatusOK, nil
}

func withdrawUnderLock(ctx context.Context, id, cents int) (status int, err error) {
	mutex := locks.NewMutex(fmt.Sprintf("wallet:%d", id), redsync.WithExpiry(lease))
	if err := mutex.Lock(); err != nil {
		return 0, err
	}
	status, err = withdraw(ctx, id, cents)
	if ok, err := mutex.Unlock(); !ok || err != nil {
		return 0, fmt.Errorf("cannot unlock: %v", err)
	}
	return status, err
}

func handle(response http.ResponseWriter, request *http.Request) {
	var id, cents int
	if _, err := fmt.Sscanf(request.RequestURI, "/wallets/%d/withdraw?cents=%d", &id, &cents); err != nil {
		http.NotFound(response, request)
		return
	}
	status, err := withdrawUnderLock(request.Context(), id, cents)
	if err != nil {
		log.Print(err)
		status = http.StatusInternalServerError
	}
	response.WriteHeader(status)
}

func main() {
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), http.HandlerFunc(handle)))
}
