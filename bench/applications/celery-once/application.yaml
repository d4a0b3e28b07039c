title: celery-once 3.0.1, Celery 5.7.0
kind: a lock that the sender takes and the worker releases
fix: no fix exists
install: python3 -m venv env && env/bin/pip install celery==5.7.0 celery-once==3.0.1 redis==8.2.1 packaging==26.4
run: --on sentinel --env TMPDIR={folder} -- env/bin/celery -A tasks worker --beat --schedule {folder}/beat --hostname {listen} --concurrency 2
mistake:
  what: "`unlock_before_run` is set"
  question: long-work
