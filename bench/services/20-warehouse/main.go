// Command warehouse records the stock movements that hand scanners report.
package main

import (
	"context"
	_ "embed"
	"errors"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/labstack/echo/v5"
	"github.com/redis/go-redis/v9"
)

//go:embed schema.sql
var schema string

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	config.MaxConns = 10
	config.ConnConfig.ConnectTimeout = 2 * time.Second
	db, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return err
	}
	if len(os.Args) > 1 && os.Args[1] == "migrate" {
		_, err := db.Exec(ctx, schema)
		return err
	}
	options, err := redis.ParseURL(os.Getenv("REDIS_URL"))
	if err != nil {
		return err
	}
	options.DialTimeout = time.Second
	options.ReadTimeout = time.Second
	limiter, err := newLimiter(ctx, redis.NewClient(options))
	if err != nil {
		return err
	}

	e := echo.New()
	e.GET("/health", func(c *echo.Context) error { return c.String(http.StatusOK, "ok") })
	items := e.Group("/items/:sku", limiter)
	items.POST("/receipts", move(db, "receipt", 1))
	items.POST("/picks", move(db, "pick", -1))
	items.POST("/write-offs", move(db, "write-off", -1))
	return e.Start("127.0.0.1:" + os.Getenv("PORT"))
}

func move(db *pgxpool.Pool, kind string, sign int) echo.HandlerFunc {
	return func(c *echo.Context) error {
		var body struct {
			Quantity int `json:"quantity"`
		}
		if err := c.Bind(&body); err != nil || body.Quantity < 1 {
			return c.NoContent(http.StatusBadRequest)
		}
		ctx, cancel := context.WithTimeout(c.Request().Context(), 3*time.Second)
		defer cancel()
		var id int64
		err := db.QueryRow(ctx, `
			WITH item AS (UPDATE items SET on_hand = on_hand + $3::int WHERE sku = $1 RETURNING sku)
			INSERT INTO movements (sku, kind, delta) SELECT sku, $2, $3::int FROM item RETURNING id`,
			c.Param("sku"), kind, sign*body.Quantity).Scan(&id)
		if errors.Is(err, pgx.ErrNoRows) {
			return c.NoContent(http.StatusNotFound)
		}
		if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok {
			if strings.HasPrefix(pgErr.Code, "23") {
				return c.NoContent(http.StatusConflict)
			}
			db.Reset() // Such as a read-only server: connect afresh.
		}
		if err != nil {
			c.Logger().Error("movement failed", "error", err)
			return err
		}
		return c.JSON(http.StatusCreated, map[string]int64{"id": id})
	}
}
