package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

const schema = `
CREATE TABLE shipments (reference text PRIMARY KEY, postcode text NOT NULL, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE outbox (id bigserial PRIMARY KEY, reference text NOT NULL REFERENCES shipments, published_at timestamptz);
CREATE INDEX ON outbox (id) WHERE published_at IS NULL;
CREATE TABLE labels (reference text PRIMARY KEY REFERENCES shipments, barcode text NOT NULL)`

var db *pgxpool.Pool

// withDB gives the work a deadline, and empties the pool if the server has become read-only.
func withDB(ctx context.Context, work func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, 4*time.Second)
	defer cancel()
	err := work(ctx)
	if pgErr := new(pgconn.PgError); errors.As(err, &pgErr) && pgErr.Code == "25006" {
		db.Reset()
	}
	return err
}

func createShipment(w http.ResponseWriter, r *http.Request) {
	var in struct{ Reference, Postcode string }
	if json.NewDecoder(r.Body).Decode(&in) != nil || in.Reference == "" || in.Postcode == "" {
		http.Error(w, "Send a reference and a postcode.", http.StatusBadRequest)
		return
	}
	err := withDB(r.Context(), func(ctx context.Context) error {
		_, err := db.Exec(ctx, `WITH s AS (INSERT INTO shipments VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING reference)
			INSERT INTO outbox (reference) SELECT reference FROM s`, in.Reference, in.Postcode)
		return err
	})
	if err != nil {
		log.Print(err)
		http.Error(w, "Please try again.", http.StatusServiceUnavailable)
		return
	}
	w.WriteHeader(http.StatusAccepted)
	json.NewEncoder(w).Encode(map[string]string{"reference": in.Reference})
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	check(err)
	config.MaxConns, config.ConnConfig.ConnectTimeout = 20, 2*time.Second
	db, err = pgxpool.NewWithConfig(context.Background(), config)
	check(err)
	switch os.Args[len(os.Args)-1] {
	case "migrate":
		_, err = db.Exec(context.Background(), schema)
	case "worker":
		err = runWorker()
	default:
		http.HandleFunc("POST /shipments", createShipment)
		err = http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil)
	}
	check(err)
}
