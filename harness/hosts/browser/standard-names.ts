/** The standard APIs that Chromium has and a simulated page lacks. Names that a typo could produce as well, such as `status`, are left out. */

const words = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/));

const families =
  /^(?!DOMException$|Performance(?:Entry|Mark|Measure)$)(?:HTML|SVG|CSS|DOM|RTC|WebGL|GPU|XR|USB|HID|MIDI|Bluetooth|Audio|Media|Speech|Performance|Payment|Video|Canvas|FileSystem|ServiceWorker|XML|XPath|Trusted|WebTransport|Offscreen|Geolocation|Push|Font|Image)[A-Z0-9]\w*$/;
const events =
  /^(?:UI|Mouse|Pointer|Touch|Wheel|Keyboard|Input|Composition|Drag|Clipboard|Progress|PopState|HashChange|Animation|Transition|Submit)Event$/;

const globals = words(`
  AudioContext DOMParser HTMLElement ProgressEvent RTCPeerConnection XMLHttpRequest
  Animation Attr Audio CSS Cache CacheStorage CharacterData Clipboard ClipboardItem Comment CookieStore Credential CustomElementRegistry
  DataTransfer Document DocumentFragment Element FileList FileReader Geolocation History IdleDetector Image IntersectionObserver Location
  MutationObserver Navigation Navigator NetworkInformation Node NodeFilter NodeList Notification OffscreenCanvas Path2D PermissionStatus
  Permissions PublicKeyCredential Range ReportingObserver ResizeObserver Scheduler Screen Selection ServiceWorker ShadowRoot SharedWorker
  StorageManager StyleSheet SyncManager TaskController Text Touch TreeWalker URLPattern VisualViewport WebSocketStream WebTransport Worker
  Worklet XSLTProcessor alert caches confirm cookieStore createImageBitmap customElements fetchLater getComputedStyle getSelection history
  innerHeight innerWidth matchMedia navigation outerHeight outerWidth prompt scheduler screen scrollBy scrollTo scrollX scrollY
  showDirectoryPicker showOpenFilePicker showSaveFilePicker speechSynthesis trustedTypes visualViewport`);

/** The missing globals that pages use most. */
export const commonGlobals: readonly string[] = [...globals];

const members: Readonly<Record<string, ReadonlySet<string>>> = {
  navigator: words(`
    bluetooth clearAppBadge clipboard connection credentials deviceMemory geolocation getBattery getGamepads gpu hid keyboard
    mediaCapabilities mediaDevices mediaSession mimeTypes permissions plugins registerProtocolHandler scheduling serial serviceWorker
    setAppBadge share storageBuckets usb userActivation userAgentData vibrate wakeLock xr`),
  "navigator.storage": words("getDirectory"),
  document: words(`
    activeElement adoptNode adoptedStyleSheets append appendChild body childNodes children contains createComment createDocumentFragment
    createElement createElementNS createEvent createNodeIterator createRange createTextNode createTreeWalker currentScript doctype
    documentElement elementFromPoint evaluate execCommand firstChild fonts forms getElementById getElementsByClassName getElementsByName
    getElementsByTagName getRootNode getSelection hasStorageAccess head images implementation importNode querySelector querySelectorAll
    requestStorageAccess scripts scrollingElement styleSheets write`),
  location: words("assign replace"),
};

/** `owner`: "window", or the path of an object such as "navigator.storage". It does not matter whether a page has the API. */
export function isStandard(owner: string, name: string): boolean {
  return owner === "window" ? globals.has(name) || families.test(name) || events.test(name) : members[owner]?.has(name) === true;
}
