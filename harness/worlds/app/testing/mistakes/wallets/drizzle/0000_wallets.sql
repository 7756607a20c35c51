CREATE TABLE "wallets" ("id" uuid PRIMARY KEY, "owner" text NOT NULL, "cents" integer DEFAULT 0 NOT NULL);
--> statement-breakpoint
ALTER TABLE "wallets" ADD COLUMN "updated_at" timestamptz DEFAULT now() NOT NULL;
