/** Leaves a blank for the command of an application that `init` does not know how to start. */
import type { ProjectFiles } from '../../testbed/project-files.ts';
import { BLANK } from '../configuration/blanks.ts';
import { processIn } from './application-folder.ts';
import { dependenciesIn } from './dependencies.ts';
import { localPython } from './frameworks.ts';
import { VIRTUAL_PYTHONS } from './packaged-django.ts';
import { FILE, type Proposal } from './proposal.ts';

const QUEUE = /^(celery|rq|arq|saq|taskiq|dramatiq|huey|sidekiq|resque|asynq|horizon|bull(mq)?)$/;

const WEB_FRAMEWORK =
  /^(express|fastify|koa|hono|flask|fastapi|django|starlette|aiohttp|sanic|tornado|gunicorn|uvicorn|gin|echo|chi|fiber|mux|axum|actix-web|rocket|quarkus|micronaut|javalin|ktor|dropwizard)$/;

/** Whether an application whose command is unknown shows signs of a web server or of a queue. */
export const mayBeService = (files: ProjectFiles): boolean =>
  dependenciesIn(files).some((name) => WEB_FRAMEWORK.test(name) || QUEUE.test(name)) ||
  files.list(2).some((path) => path.endsWith('.go') && files.read(path).includes('ListenAndServe'));

/** These are only examples, since the module or the option for the port is the project's choice. */
const exampleFor = (files: ProjectFiles): string => {
  const { prefix } = localPython(files);
  const libraries = dependenciesIn(files);
  const byLibraryOrFile = {
    fastapi: `${prefix}uvicorn app.main:app --port $PORT`,
    flask: `${prefix}flask run --port $PORT`,
    artisan: 'php artisan serve --no-reload --port $PORT',
    'composer.json': 'php -S 127.0.0.1:$PORT -t public',
    'config.ru': 'bundle exec rackup --port $PORT',
    'mix.exs': 'mix phx.server',
    aspnetcore: 'dotnet run --no-build --urls http://127.0.0.1:$PORT',
  };
  const [, example = './server --port $PORT'] =
    Object.entries(byLibraryOrFile).find(([sign]) => libraries.includes(sign) || files.has(sign)) ??
    [];
  return example;
};

const mayBeUninstalled = (files: ProjectFiles): boolean =>
  ['requirements.txt', 'pyproject.toml', 'Pipfile'].some(files.has) &&
  !VIRTUAL_PYTHONS.some(files.has) &&
  !files.list(2).some((path) => path.endsWith('.py'));

const INSTALL_FIRST = `If your application is a Django project from a package, \`init\` can read it only in a virtual environment. Install it into .venv, delete ${FILE}, and run \`init\` again.`;

export const proposeBlankProcess = (folder: string, files: ProjectFiles): Proposal => {
  const queue = dependenciesIn(files).find((name) => QUEUE.test(name));
  const comment = [
    'Write the command that starts your application. It must listen on $PORT.',
    `For example: ${processIn(folder, exampleFor(files))}`,
  ].join('\n');
  return {
    findings: [
      `Found no command that starts your application${folder === '.' ? '' : ` in ${folder}`}.`,
    ],
    settings: [{ key: 'processes', value: { web: BLANK }, comment }],
    todo: [
      ...(queue
        ? [
            `It depends on ${queue}. If it has a worker, add \`worker: COMMAND\` under \`processes\`.`,
          ]
        : []),
      ...(mayBeUninstalled(files) ? [INSTALL_FIRST] : []),
    ],
  };
};
