CREATE TABLE IF NOT EXISTS articles (id bigserial PRIMARY KEY, title text NOT NULL, url text NOT NULL);
CREATE TABLE IF NOT EXISTS highlights (id bigserial PRIMARY KEY, article_id bigint NOT NULL REFERENCES articles, reader text NOT NULL, quote text NOT NULL);
INSERT INTO articles (title, url) SELECT 'Getting started', '/help/start' WHERE NOT EXISTS (SELECT FROM articles);
