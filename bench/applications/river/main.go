// The leader enqueues a periodic job, and any copy works it. With an argument, the program creates its tables.
package main

import (
	"context"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

type sweep struct{}

func (sweep) Kind() string { return "sweep" }

func work(context.Context, *river.Job[sweep]) error {
	response, err := http.Get(os.Getenv("WORK_URL") + "/sweep")
	if err != nil {
		return err
	}
	return response.Body.Close()
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	background := context.Background()
	pool, err := pgxpool.New(background, os.Getenv("DATABASE_URL"))
	check(err)
	if len(os.Args) > 1 {
		migrator, err := rivermigrate.New(riverpgxv5.New(pool), nil)
		check(err)
		_, err = migrator.Migrate(background, rivermigrate.DirectionUp, nil)
		check(err)
		return
	}
	config := river.Config{Workers: river.NewWorkers(), Queues: map[string]river.QueueConfig{"default": {MaxWorkers: 2}}}
	river.AddWorker(config.Workers, river.WorkFunc(work))
	next := func() (river.JobArgs, *river.InsertOpts) { return sweep{}, nil }
	config.PeriodicJobs = append(config.PeriodicJobs, river.NewPeriodicJob(river.PeriodicInterval(2*time.Second), next, nil))
	client, err := river.NewClient(riverpgxv5.New(pool), &config)
	check(err)
	check(client.Start(background))
	<-client.Stopped()
}
