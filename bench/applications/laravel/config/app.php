<?php
return [
    'env' => 'production',
    'timezone' => 'UTC',
    'providers' => array_map(
        fn ($name) => "Illuminate\\$name\\{$name}ServiceProvider",
        ['Bus', 'Cache', 'Database', 'Filesystem', 'Queue', 'Redis'],
    ),
];
