title: Laravel 8.83 `onOneServer`
kind: a job that is due once a minute
# From Debian's php-cli, php-laravel-framework and php-redis.
install: mkdir -p app bootstrap/cache storage/framework && php artisan list
run: --on sentinel --once-per 1m -- php artisan schedule:work
mistake:
  what: "`withoutOverlapping` stands in place of `onOneServer`"
  question: slow-request
