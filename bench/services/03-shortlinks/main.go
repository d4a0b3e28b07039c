package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"net/url"
	"os"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/go-chi/chi/v5/middleware"
	"github.com/go-redis/redis_rate/v10"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

const schema = `
CREATE TABLE links (code text PRIMARY KEY, target text NOT NULL);
CREATE TABLE link_events (id bigserial PRIMARY KEY, code text NOT NULL REFERENCES links,
  kind text NOT NULL, client text NOT NULL, at timestamptz NOT NULL DEFAULT now())`

type server struct {
	db      *pgxpool.Pool
	cache   *redis.Client
	limiter *redis_rate.Limiter
}

func (s *server) fail(w http.ResponseWriter, err error) {
	log.Print(err)
	var pgErr *pgconn.PgError
	if errors.As(err, &pgErr) && pgErr.Code == "25006" {
		s.db.Reset() // The server is no longer the primary.
	}
	http.Error(w, "Please try again.", http.StatusServiceUnavailable)
}

func (s *server) create(w http.ResponseWriter, r *http.Request) {
	var in struct{ URL string }
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 8192)).Decode(&in)
	if u, bad := url.Parse(in.URL); err != nil || bad != nil || u.Scheme != "https" {
		http.Error(w, "Send an https URL.", http.StatusBadRequest)
		return
	}
	client, _, _ := net.SplitHostPort(r.RemoteAddr)
	// The limit only deters abuse, so requests pass while Redis is away.
	if res, err := s.limiter.Allow(r.Context(), client, redis_rate.PerMinute(6000)); err == nil && res.Allowed == 0 {
		http.Error(w, "Please slow down.", http.StatusTooManyRequests)
		return
	}
	code := rand.Text()[:12]
	_, err = s.db.Exec(r.Context(), `WITH link AS (INSERT INTO links VALUES ($1, $2) RETURNING code)
		INSERT INTO link_events (code, kind, client) SELECT code, 'created', $3 FROM link`, code, in.URL, client)
	if err != nil {
		s.fail(w, err)
		return
	}
	s.cache.Set(r.Context(), "link:"+code, in.URL, time.Hour)
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusCreated)
	fmt.Fprintf(w, "{\"code\":%q}\n", code)
}

func (s *server) follow(w http.ResponseWriter, r *http.Request) {
	code := chi.URLParam(r, "code")
	target, err := s.cache.Get(r.Context(), "link:"+code).Result()
	if err != nil {
		err = s.db.QueryRow(r.Context(), "SELECT target FROM links WHERE code = $1", code).Scan(&target)
		if errors.Is(err, pgx.ErrNoRows) {
			http.NotFound(w, r)
			return
		} else if err != nil {
			s.fail(w, err)
			return
		}
		s.cache.Set(r.Context(), "link:"+code, target, time.Hour)
	}
	http.Redirect(w, r, target, http.StatusFound)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	config := must(pgxpool.ParseConfig(os.Getenv("DATABASE_URL")))
	config.MaxConns = 20
	config.ConnConfig.ConnectTimeout = 2 * time.Second
	db := must(pgxpool.NewWithConfig(context.Background(), config))
	if len(os.Args) > 1 && os.Args[1] == "migrate" {
		must(db.Exec(context.Background(), schema))
		return
	}
	options := must(redis.ParseURL(os.Getenv("REDIS_URL")))
	options.DialTimeout, options.ReadTimeout, options.PoolTimeout = time.Second, 500*time.Millisecond, time.Second
	options.MaxRetries = -1
	cache := redis.NewClient(options)
	s := &server{db, cache, redis_rate.NewLimiter(cache)}

	router := chi.NewRouter()
	router.Use(middleware.Recoverer, middleware.Timeout(4*time.Second))
	router.Post("/links", s.create)
	router.Get("/{code}", s.follow)
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), router))
}
