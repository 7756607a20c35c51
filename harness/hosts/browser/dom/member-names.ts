/** The members that nodes have in Chromium 156 and lack in happy-dom, apart from event handlers and attributes of presentation. */

const lacking: Readonly<Record<string, string>> = {
  DocumentFragment: "moveBefore",
  Element: `ariaActiveDescendantElement ariaNotify assignedSlot
    computedStyleMap moveBefore part requestFullscreen requestPointerLock scrollIntoViewIfNeeded setHTML setHTMLUnsafe
    startViewTransition webkitMatchesSelector`,
  HTMLButtonElement: "command commandForElement",
  HTMLDialogElement: "closedBy requestClose",
  HTMLElement: "attachInternals attributeStyleMap draggable editContext hidePopover offsetParent showPopover togglePopover",
  HTMLFieldSetElement: "validity",
  HTMLInputElement: "showPicker webkitEntries",
  HTMLOptionElement: "defaultSelected label",
  HTMLSelectElement: "namedItem showPicker",
  HTMLVideoElement: "cancelVideoFrameCallback requestPictureInPicture requestVideoFrameCallback videoHeight videoWidth",
  Node: "isDefaultNamespace lookupNamespaceURI lookupPrefix",
  ShadowRoot: "elementFromPoint elementsFromPoint getSelection setHTML styleSheets",
};

/** Those that only reflect an attribute. They are added, because the glue may find an element by that attribute. */
export const ariaMembers: readonly string[] =
  `ariaBusy ariaChecked ariaCurrent ariaDescription ariaDisabled ariaExpanded ariaHasPopup
  ariaHidden ariaInvalid ariaLabel ariaLive ariaModal ariaPressed ariaSelected ariaValueNow ariaValueText`.split(/\s+/);

const byMember = new Map<string, string[]>();
for (const [type, members] of Object.entries(lacking))
  for (const member of members.split(/\s+/)) byMember.set(member, [...(byMember.get(member) ?? []), type]);

/** The classes whose instances should have a member of this name. */
export const typesLacking = (member: string): readonly string[] => byMember.get(member) ?? [];
