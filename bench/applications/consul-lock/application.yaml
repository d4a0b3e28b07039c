title: "`consul lock`"
kind: a command that ends
install: command -v consul || test -x ~/.cache/redlock-chaos/bin/consul
run: --on consul -- sh -c 'consul lock backup curl -s $WORK_URL/backup'
