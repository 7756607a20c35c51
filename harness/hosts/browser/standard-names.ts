/**
 * What Chromium 156 has and a simulated page lacks on Node.js 26, apart from event handlers such as `onclick`.
 * `SharedArrayBuffer` is among them, although Chromium has it only in a page with cross-origin isolation.
 * dev/testing/browser/names.browser.ts compares these lists with the installed Chromium, and prints the names to add.
 */

const words = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/));

const lacking: Readonly<Record<string, ReadonlySet<string>>> = {
  window: words(`
    AbsoluteOrientationSensor AbstractRange Accelerometer AnalyserNode Animation AnimationEffect AnimationEvent
    AnimationPlaybackEvent AnimationTimeline AnimationTrigger Attr Audio AudioBuffer AudioBufferSourceNode AudioContext AudioData
    AudioDecoder AudioDestinationNode AudioEncoder AudioListener AudioNode AudioParam AudioParamMap AudioPlaybackStats
    AudioProcessingEvent AudioScheduledSourceNode AudioSinkInfo AudioWorklet AudioWorkletNode AuthenticatorAssertionResponse
    AuthenticatorAttestationResponse AuthenticatorResponse BackgroundFetchManager BackgroundFetchRecord BackgroundFetchRegistration
    BarProp BaseAudioContext BatteryManager BeforeInstallPromptEvent BiquadFilterNode BlobEvent BrowserCaptureMediaStreamTrack
    CDATASection CSPViolationReportBody CSS CSSAnimation CSSConditionRule CSSContainerRule CSSCounterStyleRule CSSFontFaceRule
    CSSFontFeatureValuesRule CSSFontPaletteValuesRule CSSFunctionDeclarations CSSFunctionDescriptors CSSFunctionRule CSSGroupingRule
    CSSImageValue CSSImportRule CSSKeyframeRule CSSKeyframesRule CSSKeywordValue CSSLayerBlockRule CSSLayerStatementRule
    CSSMarginRule CSSMathClamp CSSMathInvert CSSMathMax CSSMathMin CSSMathNegate CSSMathProduct CSSMathSum CSSMathValue
    CSSMatrixComponent CSSMediaRule CSSNamespaceRule CSSNestedDeclarations CSSNumericArray CSSNumericValue CSSPageRule
    CSSPerspective CSSPositionTryDescriptors CSSPositionTryRule CSSPositionValue CSSPropertyRule CSSPseudoElement CSSRotate CSSRule
    CSSRuleList CSSScale CSSScopeRule CSSSkew CSSSkewX CSSSkewY CSSStartingStyleRule CSSStyleDeclaration CSSStyleRule CSSStyleSheet
    CSSStyleValue CSSSupportsRule CSSTransformComponent CSSTransformValue CSSTransition CSSTranslate CSSUnitValue CSSUnparsedValue
    CSSVariableReferenceValue CSSViewTransitionRule CanvasCaptureMediaStreamTrack CanvasGradient CanvasPattern
    CanvasRenderingContext2D CaptureController CaretPosition ChannelMergerNode ChannelSplitterNode ChapterInformation
    CharacterBoundsUpdateEvent CharacterData Clipboard ClipboardChangeEvent ClipboardEvent ClipboardItem CloseWatcher CommandEvent
    Comment CompositionEvent ConstantSourceNode ContentVisibilityAutoStateChangeEvent ConvolverNode CookieChangeEvent CookieStore
    CookieStoreManager CrashReportContext CreateMonitor Credential CredentialsContainer CropTarget CustomElementRegistry
    CustomStateSet DOMError DOMImplementation DOMMatrix DOMMatrixReadOnly DOMParser DOMPoint DOMPointReadOnly DOMQuad DOMRect
    DOMRectList DOMRectReadOnly DOMStringMap DOMTokenList DataTransfer DataTransferItem DataTransferItemList DelayNode
    DelegatedInkTrailPresenter DeviceMotionEvent DeviceMotionEventAcceleration DeviceMotionEventRotationRate DeviceOrientationEvent
    DevicePosture DigitalCredential Document DocumentFragment DocumentPictureInPicture DocumentPictureInPictureEvent
    DocumentTimeline DocumentType DragEvent DynamicsCompressorNode EditContext Element ElementInternals EncodedAudioChunk
    EncodedVideoChunk EventCounts External EyeDropper FeaturePolicy FederatedCredential Fence FencedFrameConfig FetchLaterResult
    FileList FileSystemObserver FontData FontFace FontFaceSet FontFaceSetLoadEvent FormDataEvent FragmentDirective GPU GPUAdapter
    GPUAdapterInfo GPUBindGroup GPUBindGroupLayout GPUBuffer GPUBufferUsage GPUCanvasContext GPUColorWrite GPUCommandBuffer
    GPUCommandEncoder GPUCompilationInfo GPUCompilationMessage GPUComputePassEncoder GPUComputePipeline GPUDevice GPUDeviceLostInfo
    GPUError GPUExternalTexture GPUInternalError GPUMapMode GPUOutOfMemoryError GPUPipelineError GPUPipelineLayout GPUQuerySet
    GPUQueue GPURenderBundle GPURenderBundleEncoder GPURenderPassEncoder GPURenderPipeline GPUSampler GPUShaderModule GPUShaderStage
    GPUSupportedFeatures GPUSupportedLimits GPUTexture GPUTextureUsage GPUTextureView GPUUncapturedErrorEvent GPUValidationError
    GainNode Gamepad GamepadButton GamepadEvent GamepadHapticActuator Geolocation GeolocationCoordinates GeolocationPosition
    GeolocationPositionError GravitySensor Gyroscope HID HIDConnectionEvent HIDDevice HIDInputReportEvent HTMLAllCollection
    HTMLAnchorElement HTMLAreaElement HTMLAudioElement HTMLBRElement HTMLBaseElement HTMLBodyElement HTMLButtonElement
    HTMLCameraElement HTMLCanvasElement HTMLCollection HTMLDListElement HTMLDataElement HTMLDataListElement HTMLDetailsElement
    HTMLDialogElement HTMLDirectoryElement HTMLDivElement HTMLDocument HTMLElement HTMLEmbedElement HTMLFencedFrameElement
    HTMLFieldSetElement HTMLFontElement HTMLFormControlsCollection HTMLFormElement HTMLFrameElement HTMLFrameSetElement
    HTMLGeolocationElement HTMLHRElement HTMLHeadElement HTMLHeadingElement HTMLHtmlElement HTMLIFrameElement HTMLImageElement
    HTMLInputElement HTMLLIElement HTMLLabelElement HTMLLegendElement HTMLLinkElement HTMLMapElement HTMLMarqueeElement
    HTMLMediaElement HTMLMenuElement HTMLMetaElement HTMLMeterElement HTMLMicrophoneElement HTMLModElement HTMLOListElement
    HTMLObjectElement HTMLOptGroupElement HTMLOptionElement HTMLOptionsCollection HTMLOutputElement HTMLParagraphElement
    HTMLParamElement HTMLPictureElement HTMLPreElement HTMLProgressElement HTMLQuoteElement HTMLScriptElement HTMLSelectElement
    HTMLSelectedContentElement HTMLSlotElement HTMLSourceElement HTMLSpanElement HTMLStyleElement HTMLTableCaptionElement
    HTMLTableCellElement HTMLTableColElement HTMLTableElement HTMLTableRowElement HTMLTableSectionElement HTMLTemplateElement
    HTMLTextAreaElement HTMLTimeElement HTMLTitleElement HTMLTrackElement HTMLUListElement HTMLUnknownElement HTMLUserMediaElement
    HTMLVideoElement HashChangeEvent Highlight HighlightRegistry History IIRFilterNode IdentityCredential IdentityCredentialError
    IdentityProvider IdleDeadline IdleDetector Image ImageBitmap ImageBitmapRenderingContext ImageCapture ImageData ImageDecoder
    ImageTrack ImageTrackList Ink InputDeviceCapabilities InputDeviceInfo InputEvent IntegrityViolationReportBody
    InteractionContentfulPaint InterestEvent IntersectionObserver IntersectionObserverEntry Keyboard KeyboardEvent KeyboardLayoutMap
    KeyframeEffect LanguageDetector LanguageModel LargestContentfulPaint LaunchParams LaunchQueue LayoutShift LayoutShiftAttribution
    LinearAccelerationSensor Location MIDIAccess MIDIConnectionEvent MIDIInput MIDIInputMap MIDIMessageEvent MIDIOutput
    MIDIOutputMap MIDIPort MathMLElement MediaCapabilities MediaDeviceInfo MediaDevices MediaElementAudioSourceNode
    MediaEncryptedEvent MediaError MediaKeyMessageEvent MediaKeySession MediaKeyStatusMap MediaKeySystemAccess MediaKeys MediaList
    MediaMetadata MediaQueryList MediaQueryListEvent MediaRecorder MediaSession MediaSource MediaSourceHandle MediaStream
    MediaStreamAudioDestinationNode MediaStreamAudioSourceNode MediaStreamEvent MediaStreamTrack MediaStreamTrackAudioStats
    MediaStreamTrackEvent MediaStreamTrackGenerator MediaStreamTrackProcessor MediaStreamTrackVideoStats MimeType MimeTypeArray
    MouseEvent MutationObserver MutationRecord NamedNodeMap NavigateEvent Navigation NavigationActivation
    NavigationCurrentEntryChangeEvent NavigationDestination NavigationHistoryEntry NavigationPrecommitController
    NavigationPreloadManager NavigationTransition Navigator NavigatorLogin NavigatorManagedData NavigatorUAData NetworkInformation
    Node NodeFilter NodeIterator NodeList NodeRange NotRestoredReasonDetails NotRestoredReasons OTPCredential
    Observable OfflineAudioCompletionEvent OfflineAudioContext OffscreenCanvas OffscreenCanvasRenderingContext2D OpaqueRange Option
    OrientationSensor Origin OscillatorNode OverconstrainedError PERSISTENT PageRevealEvent PageSwapEvent PannerNode
    PasswordCredential Path2D PaymentAddress PaymentManager PaymentMethodChangeEvent PaymentRequest PaymentRequestUpdateEvent
    PaymentResponse PerformanceElementTiming PerformanceEventTiming PerformanceLongAnimationFrameTiming PerformanceLongTaskTiming
    PerformanceNavigation PerformanceNavigationTiming PerformanceObserver PerformanceObserverEntryList PerformancePaintTiming
    PerformanceResourceTiming PerformanceScriptTiming PerformanceServerTiming PerformanceSoftNavigation PerformanceTiming
    PerformanceTimingConfidence PeriodicSyncManager PeriodicWave PermissionStatus Permissions PermissionsPolicy
    PictureInPictureEvent PictureInPictureWindow Plugin PluginArray PointerEvent PopStateEvent Presentation PresentationAvailability
    PresentationConnection PresentationConnectionAvailableEvent PresentationConnectionCloseEvent PresentationConnectionList
    PresentationReceiver PresentationRequest PressureObserver PressureRecord ProcessingInstruction Profiler ProtectedAudience
    PublicKeyCredential PushManager PushSubscription PushSubscriptionOptions QuotaExceededError RTCCertificate RTCDTMFSender
    RTCDTMFToneChangeEvent RTCDataChannel RTCDataChannelEvent RTCDtlsTransport RTCEncodedAudioFrame RTCEncodedVideoFrame RTCError
    RTCErrorEvent RTCIceCandidate RTCIceTransport RTCPeerConnection RTCPeerConnectionIceErrorEvent RTCPeerConnectionIceEvent
    RTCRtpReceiver RTCRtpScriptTransform RTCRtpSender RTCRtpTransceiver RTCSctpTransport RTCSessionDescription RTCStatsReport
    RTCTrackEvent RadioNodeList Range RelativeOrientationSensor RemotePlayback ReportBody ReportingObserver ResizeObserver
    ResizeObserverEntry ResizeObserverSize RestrictionTarget SVGAElement SVGAngle SVGAnimateElement SVGAnimateMotionElement
    SVGAnimateTransformElement SVGAnimatedAngle SVGAnimatedBoolean SVGAnimatedEnumeration SVGAnimatedInteger SVGAnimatedLength
    SVGAnimatedLengthList SVGAnimatedNumber SVGAnimatedNumberList SVGAnimatedPreserveAspectRatio SVGAnimatedRect SVGAnimatedString
    SVGAnimatedTransformList SVGAnimationElement SVGCircleElement SVGClipPathElement SVGComponentTransferFunctionElement
    SVGDefsElement SVGDescElement SVGElement SVGEllipseElement SVGFEBlendElement SVGFEColorMatrixElement
    SVGFEComponentTransferElement SVGFECompositeElement SVGFEConvolveMatrixElement SVGFEDiffuseLightingElement
    SVGFEDisplacementMapElement SVGFEDistantLightElement SVGFEDropShadowElement SVGFEFloodElement SVGFEFuncAElement
    SVGFEFuncBElement SVGFEFuncGElement SVGFEFuncRElement SVGFEGaussianBlurElement SVGFEImageElement SVGFEMergeElement
    SVGFEMergeNodeElement SVGFEMorphologyElement SVGFEOffsetElement SVGFEPointLightElement SVGFESpecularLightingElement
    SVGFESpotLightElement SVGFETileElement SVGFETurbulenceElement SVGFilterElement SVGForeignObjectElement SVGGElement
    SVGGeometryElement SVGGradientElement SVGGraphicsElement SVGImageElement SVGLength SVGLengthList SVGLineElement
    SVGLinearGradientElement SVGMPathElement SVGMarkerElement SVGMaskElement SVGMatrix SVGMetadataElement SVGNumber SVGNumberList
    SVGPathElement SVGPatternElement SVGPoint SVGPointList SVGPolygonElement SVGPolylineElement SVGPreserveAspectRatio
    SVGRadialGradientElement SVGRect SVGRectElement SVGSVGElement SVGScriptElement SVGSetElement SVGStopElement SVGStringList
    SVGStyleElement SVGSwitchElement SVGSymbolElement SVGTSpanElement SVGTextContentElement SVGTextElement SVGTextPathElement
    SVGTextPositioningElement SVGTitleElement SVGTransform SVGTransformList SVGUnitTypes SVGUseElement SVGViewElement Sanitizer
    Scheduler Scheduling Screen ScreenDetailed ScreenDetails ScreenOrientation ScriptProcessorNode ScrollTimeline
    SecurityPolicyViolationEvent Selection Sensor SensorErrorEvent Serial SerialPort ShadowRoot SharedArrayBuffer SnapEvent
    SourceBuffer SourceBufferList SpeechGrammar SpeechGrammarList SpeechRecognition SpeechRecognitionErrorEvent
    SpeechRecognitionEvent SpeechRecognitionPhrase SpeechSynthesis SpeechSynthesisErrorEvent SpeechSynthesisEvent
    SpeechSynthesisUtterance SpeechSynthesisVoice StaticRange StereoPannerNode StorageBucket StorageBucketManager StorageManager
    StylePropertyMap StylePropertyMapReadOnly StyleSheet StyleSheetList SubmitEvent Subscriber Summarizer TEMPORARY
    TaskAttributionTiming TaskController TaskPriorityChangeEvent TaskSignal Text TextEvent TextFormat TextFormatUpdateEvent
    TextMetrics TextTrack TextTrackCue TextTrackCueList TextTrackList TextUpdateEvent TimeRanges TimelineTrigger
    TimelineTriggerRange TimelineTriggerRangeList ToggleEvent Touch TouchEvent TouchList TrackEvent TransitionEvent Translator
    TreeWalker TrustedHTML TrustedScript TrustedScriptURL TrustedTypePolicy TrustedTypePolicyFactory UIEvent URLPattern USB
    USBAlternateInterface USBConfiguration USBConnectionEvent USBDevice USBEndpoint USBInTransferResult USBInterface
    USBIsochronousInTransferPacket USBIsochronousInTransferResult USBIsochronousOutTransferPacket USBIsochronousOutTransferResult
    USBOutTransferResult UserActivation VTTCue ValidityState VideoColorSpace VideoDecoder VideoEncoder VideoFrame
    VideoPlaybackQuality ViewTimeline ViewTransition ViewTransitionTypeSet Viewport VirtualKeyboard
    VirtualKeyboardGeometryChangeEvent VisibilityStateEntry VisualViewport WGSLLanguageFeatures WakeLock WakeLockSentinel
    WaveShaperNode WebGL2RenderingContext WebGLActiveInfo WebGLBuffer WebGLContextEvent WebGLFramebuffer WebGLObject WebGLProgram
    WebGLQuery WebGLRenderbuffer WebGLRenderingContext WebGLSampler WebGLShader WebGLShaderPrecisionFormat WebGLSync WebGLTexture
    WebGLTransformFeedback WebGLUniformLocation WebGLVertexArrayObject WebKitCSSMatrix WebKitMutationObserver WebSocketError
    WebSocketStream WebTransport WebTransportBidirectionalStream WebTransportDatagramDuplexStream WebTransportError WheelEvent
    WindowControlsOverlay WindowControlsOverlayGeometryChangeEvent Worklet XMLDocument XMLSerializer XPathEvaluator XPathExpression
    XPathResult XRAnchor XRAnchorSet XRBoundedReferenceSpace XRCPUDepthInformation XRCamera XRCompositionLayer XRCubeLayer
    XRCylinderLayer XRDOMOverlayState XRDepthInformation XREquirectLayer XRFrame XRHand XRHitTestResult XRHitTestSource
    XRInputSource XRInputSourceArray XRInputSourceEvent XRInputSourcesChangeEvent XRJointPose XRJointSpace XRLayer XRLayerEvent
    XRLightEstimate XRLightProbe XRPlane XRPlaneSet XRPose XRProjectionLayer XRQuadLayer XRRay XRReferenceSpace
    XRReferenceSpaceEvent XRRenderState XRRigidTransform XRSession XRSessionEvent XRSpace XRSubImage XRSystem
    XRTransientInputHitTestResult XRTransientInputHitTestSource XRView XRViewerPose XRViewport XRVisibilityMaskChangeEvent
    XRWebGLBinding XRWebGLDepthInformation XRWebGLLayer XRWebGLSubImage XSLTProcessor alert blur captureEvents chrome
    clientInformation close confirm cookieStore crashReport createImageBitmap credentialless customElements documentPictureInPicture
    event external fence fetchLater find focus frameElement frames getComputedStyle getScreenDetails getSelection history
    innerHeight innerWidth launchQueue length locationbar matchMedia menubar moveBy moveTo navigation offscreenBuffering open
    originAgentCluster outerHeight outerWidth pageXOffset pageYOffset personalbar print prompt queryLocalFonts releaseEvents
    requestResize resizeBy resizeTo scheduler screen screenLeft screenTop screenX screenY scroll scrollBy scrollTo scrollX scrollY
    scrollbars showDirectoryPicker showOpenFilePicker showSaveFilePicker speechSynthesis status statusbar stop styleMedia toolbar
    trustedTypes viewport visualViewport webkitCancelAnimationFrame webkitMediaStream webkitRTCPeerConnection
    webkitRequestAnimationFrame webkitRequestFileSystem webkitResolveLocalFileSystemURL webkitSpeechGrammar webkitSpeechGrammarList
    webkitSpeechRecognition webkitSpeechRecognitionError webkitSpeechRecognitionEvent webkitURL when`),
  navigator: words(`
    adAuctionComponents appCodeName canLoadAdAuctionFencedFrame clearAppBadge clearOriginJoinedAdInterestGroups clipboard connection
    cpuPerformance createAuctionNonce credentials deprecatedReplaceInURN deprecatedRunAdAuctionEnforcesKAnonymity deprecatedURNToURL
    deviceMemory devicePosture doNotTrack geolocation getBattery getGamepads getInstalledRelatedApps getInterestGroupAdAuctionData
    getUserMedia gpu hid ink javaEnabled joinAdInterestGroup keyboard leaveAdInterestGroup login managed mediaCapabilities
    mediaDevices mediaSession mimeTypes pdfViewerEnabled permissions plugins presentation productSub protectedAudience
    registerProtocolHandler requestMIDIAccess requestMediaKeySystemAccess runAdAuction scheduling serial setAppBadge
    storageBuckets unregisterProtocolHandler updateAdInterestGroups usb userActivation userAgentData vendorSub vibrate
    virtualKeyboard wakeLock webkitGetUserMedia webkitPersistentStorage webkitTemporaryStorage windowControlsOverlay xr`),
  document: words(`
    ATTRIBUTE_NODE CDATA_SECTION_NODE COMMENT_NODE DOCUMENT_FRAGMENT_NODE DOCUMENT_NODE DOCUMENT_POSITION_CONTAINED_BY
    DOCUMENT_POSITION_CONTAINS DOCUMENT_POSITION_DISCONNECTED DOCUMENT_POSITION_FOLLOWING DOCUMENT_POSITION_IMPLEMENTATION_SPECIFIC
    DOCUMENT_POSITION_PRECEDING DOCUMENT_TYPE_NODE ELEMENT_NODE ENTITY_NODE ENTITY_REFERENCE_NODE NOTATION_NODE
    PROCESSING_INSTRUCTION_NODE TEXT_NODE activeElement activeViewTransition adoptNode adoptedStyleSheets alinkColor all anchors
    append appendChild applets ariaNotify bgColor body browsingTopics captureEvents caretPositionFromPoint caretRangeFromPoint
    charset childElementCount childNodes children clear cloneNode close compareDocumentPosition compatMode contains contentType
    createAttribute createAttributeNS createCDATASection createComment createDocumentFragment createElement createElementNS
    createEvent createExpression createNSResolver createNodeIterator createProcessingInstruction createRange createTextNode
    createTreeWalker currentScript customElementRegistry designMode dir doctype documentElement documentURI domain elementFromPoint
    elementsFromPoint embeds evaluate execCommand exitFullscreen exitPictureInPicture exitPointerLock featurePolicy fgColor
    firstChild firstElementChild fonts forms fragmentDirective fullscreen fullscreenElement fullscreenEnabled getAnimations
    getElementById getElementsByClassName getElementsByName getElementsByTagName getElementsByTagNameNS getRootNode getSelection
    hasChildNodes hasPrivateToken hasRedemptionRecord hasStorageAccess hasUnpartitionedCookieAccess head images implementation
    importNode inputEncoding insertBefore isConnected isDefaultNamespace isEqualNode isSameNode lastChild lastElementChild
    lastModified linkColor links lookupNamespaceURI lookupPrefix moveBefore nextSibling nodeName nodeValue normalize open
    ownerDocument parentElement parentNode pictureInPictureElement pictureInPictureEnabled plugins pointerLockElement prepend
    previousSibling queryCommandEnabled queryCommandIndeterm queryCommandState queryCommandSupported queryCommandValue querySelector
    querySelectorAll releaseEvents removeChild replaceChild replaceChildren requestStorageAccess rootElement scripts
    scrollingElement startViewTransition styleSheets textContent timeline vlinkColor webkitCancelFullScreen
    webkitCurrentFullScreenElement webkitExitFullscreen webkitFullscreenElement webkitFullscreenEnabled webkitHidden
    webkitIsFullScreen webkitVisibilityState when write writeln xmlEncoding xmlStandalone xmlVersion`),
  registration: words(
    "backgroundFetch cookies getNotifications navigationPreload paymentManager periodicSync pushManager showNotification",
  ),
  client: words("navigate"),
  location: words("ancestorOrigins assign replace"),
};

/** `owner`: "window", or the path of an object such as "navigator". */
export function isStandard(owner: string, name: string): boolean {
  return lacking[owner]?.has(name) === true;
}

/**
 * The missing APIs that Node.js has, such as `URLPattern`. A page must not get these: nothing in the simulation uses them, so that its
 * errors are no instances of Node's `QuotaExceededError`, for example.
 */
export const lackedDespiteNode: readonly string[] = [...lacking["window"]!].filter((name) => name in globalThis);
