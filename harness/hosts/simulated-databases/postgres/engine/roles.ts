/**
 * A role that migrations use without creating it is created for them, together with a marker role whose name has this suffix. A client that
 * connects under such a role is the superuser, like any unknown user, because the role's other privileges are not known.
 */
export const implicitRoleSuffix = " (implicit)";
