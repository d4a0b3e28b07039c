<?php
return ['default' => 'shared', 'stores' => ['shared' => ['driver' => 'redis']]];
