import { Command } from 'commander';
import { afterEach, expect, it, vi } from 'vitest';
import { KINDS } from '../../servers/kinds.ts';
import * as engine from '../../servers/runtime/docker/engine.ts';
import * as images from '../../servers/runtime/docker/images.ts';
import { addImagesCommand } from './images-command.ts';

afterEach(() => {
  vi.restoreAllMocks();
});

/** The images that `images pull` asks for, where the registry lacks that of Consul. */
const pulledFor = async (...names: string[]): Promise<string[]> => {
  const pulled: string[] = [];
  vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  vi.spyOn(engine, 'connectEngine').mockResolvedValue({} as never);
  vi.spyOn(images, 'chooseImage').mockImplementation(async (_, template) => {
    if (template.includes('consul')) throw new Error('no such image');
    pulled.push(template);
    return { name: template, id: '' };
  });
  const program = new Command();
  addImagesCommand(program);
  await program.parseAsync(['images', 'pull', ...names], { from: 'user' });
  return pulled;
};

it('pulls only the named images', async () => {
  expect(await pulledFor('toxiproxy', 'redis')).toEqual([
    expect.stringContaining('REDIS_IMAGE'),
    expect.stringContaining('TOXIPROXY_IMAGE'),
  ]);
});

it('knows each image by the name that `images build` takes', async () => {
  const names = new Set(KINDS.map(({ image }) => image.name).filter((name) => name !== 'consul'));
  expect(await pulledFor(...names, 'node')).toHaveLength(names.size + 1);
});

it('skips a rarely needed image that is missing, unless it was named', async () => {
  expect(await pulledFor()).toContainEqual(expect.stringContaining('REDIS_IMAGE'));
  await expect(pulledFor('consul')).rejects.toThrow('no such image');
});

it('refuses an unknown name', async () => {
  await expect(pulledFor('redsi')).rejects.toThrow('no image is called "redsi"');
});
