title: River 0.51.2
kind: a periodic job that a leader enqueues
install: >-
  go mod init bench && go get github.com/riverqueue/river@v0.51.2 github.com/riverqueue/river/riverdriver/riverpgxv5@v0.51.2
  && go build -mod=mod -buildvcs=false -o app .
run: --on postgresql --once-per 2s --setup './app migrate' -- ./app
