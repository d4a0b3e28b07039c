title: Asynq 0.26.0
kind: a queue with a lease of 30 s
install: go mod init bench && go get github.com/hibiken/asynq@v0.26.0 && go build -mod=mod -buildvcs=false -o app .
# A lost task is handed out again after one to two minutes.
run: --on sentinel --ttl 120000 -- ./app
