title: RedBeat 2.4.2
kind: a leader, shown by its log
install: python3 -m venv env && env/bin/pip install celery==5.7.0 celery-redbeat==2.4.2 packaging==26.4
run: --on sentinel -- env/bin/celery -A schedule beat --loglevel debug
