// Command loyalty keeps members and vouchers in PostgreSQL, and points in Redis.
package main

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

//go:embed schema.sql
var schema string

type service struct {
	db    *pgxpool.Pool
	redis *redis.Client
	locks *redsync.Redsync
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	config := must(pgxpool.ParseConfig(os.Getenv("DATABASE_URL")))
	config.MaxConns = 10
	config.ConnConfig.ConnectTimeout = 2 * time.Second
	db := must(pgxpool.NewWithConfig(context.Background(), config))
	must(db.Exec(context.Background(), "SELECT 1"))
	if len(os.Args) > 1 && os.Args[1] == "migrate" {
		must(db.Exec(context.Background(), schema))
		return
	}

	options := must(redis.ParseURL(os.Getenv("REDIS_URL")))
	options.MaxRetries = -1
	options.DialTimeout = time.Second
	options.ReadTimeout = time.Second
	client := redis.NewClient(options)
	s := &service{db, client, redsync.New(goredis.NewPool(client))}

	http.HandleFunc("GET /health", func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("ok")) })
	http.Handle("POST /members", s.endpoint(s.join))
	http.Handle("POST /members/{id}/points", s.endpoint(s.earn))
	http.Handle("POST /members/{id}/vouchers", s.endpoint(s.issueVoucher))
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

type form struct {
	Nickname string
	Campaign string
	Points   int64
}

func (s *service) endpoint(run func(context.Context, string, form) (map[string]int64, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var f form
		if err := json.NewDecoder(r.Body).Decode(&f); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), 4*time.Second)
		defer cancel()
		result, err := run(ctx, r.PathValue("id"), f)
		if err != nil {
			if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok && pgErr.Code == "25006" {
				s.db.Reset() // The server has become a standby.
			}
			log.Print(err)
			http.Error(w, "try again", http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusCreated)
		json.NewEncoder(w).Encode(result)
	}
}

func (s *service) join(ctx context.Context, _ string, f form) (map[string]int64, error) {
	var id int64
	err := s.db.QueryRow(ctx, "INSERT INTO members (nickname) VALUES ($1) RETURNING id", f.Nickname).Scan(&id)
	return map[string]int64{"id": id}, err
}

// earn is on the path of every till, so balances live in Redis.
func (s *service) earn(ctx context.Context, member string, f form) (map[string]int64, error) {
	balance, err := s.redis.HIncrBy(ctx, "member:"+member, "points", f.Points).Result()
	return map[string]int64{"balance": balance}, err
}

func (s *service) issueVoucher(ctx context.Context, member string, f form) (map[string]int64, error) {
	mutex := s.locks.NewMutex("lock:campaign:"+f.Campaign, redsync.WithExpiry(8*time.Second))
	if err := mutex.LockContext(ctx); err != nil {
		return nil, err
	}
	defer mutex.Unlock()

	var serial int64
	err := s.db.QueryRow(ctx, "SELECT coalesce(max(serial), 0) + 1 FROM vouchers WHERE campaign = $1", f.Campaign).Scan(&serial)
	if err != nil {
		return nil, err
	}
	_, err = s.db.Exec(ctx, "INSERT INTO vouchers (member_id, serial, campaign) VALUES ($1, $2, $3)", member, serial, f.Campaign)
	return map[string]int64{"serial": serial}, err
}
