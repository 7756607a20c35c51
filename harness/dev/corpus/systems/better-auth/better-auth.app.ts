/** better-auth on PostgreSQL. Each user creates an organization and invites a guest. */

import { defineApp, postgres } from "seedquake/app";

const post = (body: object): RequestInit => ({ method: "POST", body: JSON.stringify(body) });

export default defineApp({
  roles: {
    api: { entry: "./server.mjs", env: { DATABASE_URL: "postgres://app:app@db/app" } },
    db: postgres({ setup: "./migrate.mjs" }),
  },
  async login({ fetch, user }) {
    await fetch("/api/auth/sign-up/email", post({ name: user, email: `${user}@example.com`, password: "password123" }));
    return {};
  },
  flows: {
    async invite({ fetch, user }) {
      const created = await fetch("/api/auth/organization/create", post({ name: user, slug: `org-${user}` }));
      const { id: organizationId } = await created.json();
      await fetch("/api/auth/organization/invite-member", post({ organizationId, email: "guest@example.com", role: "member" }));
      await fetch(`/api/auth/organization/get-full-organization?organizationId=${organizationId}`);
    },
  },
});
