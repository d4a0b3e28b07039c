title: Huey 3.5.6 `lock_task`
kind: a job with a lock that has no lease
fix: no fix exists
install: python3 -m venv env && env/bin/pip install huey==3.5.6 redis==8.2.1
run: --on sentinel -- env/bin/python -m huey.bin.huey_consumer tasks.huey
