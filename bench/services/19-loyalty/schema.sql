CREATE TABLE IF NOT EXISTS members (id bigserial PRIMARY KEY, nickname text NOT NULL);
CREATE TABLE IF NOT EXISTS vouchers (id bigserial PRIMARY KEY, member_id bigint NOT NULL REFERENCES members, serial int NOT NULL, campaign text NOT NULL, UNIQUE (campaign, serial));
INSERT INTO members (nickname) SELECT 'first-member' WHERE NOT EXISTS (SELECT FROM members);
