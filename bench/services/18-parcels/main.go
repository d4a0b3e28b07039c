// Command parcels tracks parcels, and notifies their recipients through an outbox.
package main

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net/http"
	"os"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

//go:embed schema.sql
var schema string

type input struct{ Destination, Depot, Reason string }

type action func(ctx context.Context, tx pgx.Tx, r *http.Request, in input) (int64, error)

func main() {
	ctx := context.Background()
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	config.MaxConns = 10
	config.ConnConfig.ConnectTimeout = 2 * time.Second
	config.ConnConfig.RuntimeParams["idle_in_transaction_session_timeout"] = "5s"
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		log.Fatal(err)
	}
	if len(os.Args) > 1 && os.Args[1] == "migrate" {
		if _, err := pool.Exec(ctx, schema); err != nil {
			log.Fatal(err)
		}
		return
	}
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		log.Fatal(err)
	}
	options.MaxRetries = -1
	options.ContextTimeoutEnabled = true
	options.DialTimeout = time.Second

	s := store{pool}
	go s.relay(ctx)

	router := chi.NewRouter()
	router.Get("/health", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ok") })
	api := router.With(rateLimit(redis.NewClient(options)))
	api.Post("/parcels", handle(s, createParcel))
	api.Post("/parcels/{id}/scans", handle(s, addScan))
	api.Post("/parcels/{id}/claims", handle(s, addClaim))
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), router))
}

// rateLimit lets requests through while Redis is away.
func rateLimit(client *redis.Client) func(http.Handler) http.Handler {
	return func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			ctx, cancel := context.WithTimeout(r.Context(), 500*time.Millisecond)
			defer cancel()
			key := fmt.Sprintf("rate:%s:%d", r.Header.Get("X-Carrier"), time.Now().Unix()/60)
			pipe := client.Pipeline()
			count := pipe.Incr(ctx, key)
			pipe.Expire(ctx, key, 2*time.Minute)
			if _, err := pipe.Exec(ctx); err == nil && count.Val() > 20000 {
				http.Error(w, "too many requests", http.StatusTooManyRequests)
				return
			}
			next.ServeHTTP(w, r)
		})
	}
}

var errNoKey = errors.New("the Idempotency-Key header is required")

func handle(s store, do action) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var in input
		if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		var id int64
		err := s.write(r.Context(), func(ctx context.Context, tx pgx.Tx) (err error) {
			id, err = do(ctx, tx, r, in)
			return err
		})
		switch {
		case errors.Is(err, errNoKey):
			http.Error(w, err.Error(), http.StatusBadRequest)
		case err != nil:
			slog.Error("request failed", "error", err)
			http.Error(w, "unavailable", http.StatusServiceUnavailable)
		default:
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusCreated)
			json.NewEncoder(w).Encode(map[string]int64{"id": id})
		}
	}
}

func publish(ctx context.Context, tx pgx.Tx, parcel any, event string) error {
	_, err := tx.Exec(ctx, "INSERT INTO outbox (parcel_id, event) VALUES ($1, $2)", parcel, event)
	return err
}

func createParcel(ctx context.Context, tx pgx.Tx, r *http.Request, in input) (id int64, err error) {
	key := r.Header.Get("Idempotency-Key")
	if key == "" {
		return 0, errNoKey
	}
	err = tx.QueryRow(ctx, `INSERT INTO parcels (destination, idempotency_key) VALUES ($1, $2)
		ON CONFLICT DO NOTHING RETURNING id`, in.Destination, key).Scan(&id)
	if errors.Is(err, pgx.ErrNoRows) {
		err = tx.QueryRow(ctx, "SELECT id FROM parcels WHERE idempotency_key = $1", key).Scan(&id)
		return id, err
	}
	if err != nil {
		return 0, err
	}
	return id, publish(ctx, tx, id, "created")
}

func addScan(ctx context.Context, tx pgx.Tx, r *http.Request, in input) (id int64, err error) {
	parcel := chi.URLParam(r, "id")
	err = tx.QueryRow(ctx, "INSERT INTO scans (parcel_id, depot) VALUES ($1, $2) RETURNING id", parcel, in.Depot).Scan(&id)
	if err != nil {
		return 0, err
	}
	return id, publish(ctx, tx, parcel, "scanned")
}

func addClaim(ctx context.Context, tx pgx.Tx, r *http.Request, in input) (id int64, err error) {
	err = tx.QueryRow(ctx, "INSERT INTO claims (parcel_id, reason) VALUES ($1, $2) RETURNING id",
		chi.URLParam(r, "id"), in.Reason).Scan(&id)
	return id, err
}
